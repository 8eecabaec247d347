/**
 * The statements with which Quorate reads the global (dqlite) database of an LXD or Incus cluster. They are sent in one
 * request. The tables are the same in LXD 5.0 and Incus 6.
 */
const statements = {
  nodes: 'SELECT name, address, state, schema, api_extensions FROM nodes',
  instances:
    "SELECT instances.name, instances.type, projects.name AS project, nodes.name AS node, (SELECT value FROM instances_config WHERE instance_id = instances.id AND key = 'volatile.uuid') AS uuid, (SELECT group_concat(value) FROM instances_config WHERE instance_id = instances.id AND key LIKE 'volatile.%.host_name') AS interfaces FROM instances JOIN projects ON projects.id = instances.project_id JOIN nodes ON nodes.id = instances.node_id",
  pools:
    'SELECT storage_pools.name, storage_pools.driver, storage_pools.state, nodes.name AS node, storage_pools_nodes.state AS node_state FROM storage_pools LEFT JOIN storage_pools_nodes ON storage_pools_nodes.storage_pool_id = storage_pools.id LEFT JOIN nodes ON nodes.id = storage_pools_nodes.node_id',
  networks:
    'SELECT networks.id, networks.name, networks.type, networks.state, projects.name AS project, nodes.name AS node, networks_nodes.state AS node_state FROM networks JOIN projects ON projects.id = networks.project_id LEFT JOIN networks_nodes ON networks_nodes.network_id = networks.id LEFT JOIN nodes ON nodes.id = networks_nodes.node_id',
  images:
    'SELECT images.fingerprint, images.size, projects.name AS project, nodes.name AS node, (SELECT group_concat(images_aliases.name) FROM images_aliases WHERE images_aliases.image_id = images.id) AS aliases FROM images JOIN projects ON projects.id = images.project_id LEFT JOIN images_nodes ON images_nodes.image_id = images.id LEFT JOIN nodes ON nodes.id = images_nodes.node_id',
  // Volume type 2 is a custom volume.
  volumes:
    'SELECT storage_pools.name AS pool, storage_volumes.name, storage_volumes.content_type, projects.name AS project, nodes.name AS node FROM storage_volumes JOIN storage_pools ON storage_pools.id = storage_volumes.storage_pool_id JOIN projects ON projects.id = storage_volumes.project_id LEFT JOIN nodes ON nodes.id = storage_volumes.node_id WHERE storage_volumes.type = 2',
  config: "SELECT key, value FROM config WHERE key LIKE 'cluster.%' OR key = 'network.ovn.northbound_connection'",
  // Certificate type 2 is the certificate of a member.
  certificates: 'SELECT fingerprint FROM certificates WHERE type = 2',
  // The warnings about clock skew (`leaderTime:`) and failed heartbeats, unless they are resolved (status 3). They are
  // selected by their text, because their type codes differ between versions.
  warnings:
    "SELECT reporter.address AS reporter, subject.address AS subject, last_message AS message FROM warnings JOIN nodes AS reporter ON reporter.id = warnings.node_id LEFT JOIN nodes AS subject ON subject.id = warnings.entity_id WHERE warnings.status != 3 AND (last_message LIKE 'leaderTime:%' OR last_message LIKE '%heartbeat request%') ORDER BY last_seen_date DESC",
  // The warnings that are neither acknowledged nor resolved. The entity types are those of instances, networks and
  // pools (lxd/db/cluster/entities.go of LXD 5.0).
  newWarnings:
    'SELECT uuid, last_message AS message, nodes.name AS node, projects.name AS project, CASE entity_type_code WHEN 5 THEN (SELECT name FROM instances WHERE id = entity_id) WHEN 8 THEN (SELECT name FROM networks WHERE id = entity_id) WHEN 12 THEN (SELECT name FROM storage_pools WHERE id = entity_id) END AS object FROM warnings LEFT JOIN nodes ON nodes.id = node_id LEFT JOIN projects ON projects.id = project_id WHERE status = 1 ORDER BY warnings.id',
} as const;

export type GlobalStatementName = keyof typeof statements;

/** The body of `POST /internal/sql` with all statements. */
export const globalQuery = { database: 'global', query: Object.values(statements).join('; ') };

/** The names of the statements, in the order of their results. */
export const globalStatementNames: readonly GlobalStatementName[] = Object.keys(statements) as GlobalStatementName[];
