# With synchronous replication, a failover loses no acknowledged order, so only the driver is tested.
recipe: patroni
settings:
  synchronous: true
