# yaml-language-server: $schema=../experiment.schema.json
experiment: Kill the leader
description: Kills all programs of the leader, lets another node take over, and brings the old one back.
steps:
  - wait: 3s
  - kill: leader
  - wait: 2s
  - failover
  - wait: 5s
  - recover
  - wait: 3s
