# yaml-language-server: $schema=../experiment.schema.json
experiment: Split brain
description: >
  Isolates the leader while its own client goes on writing, and lets another node take over.
  A leader that acknowledges writes alone loses them when the sides meet again.
steps:
  - wait: 3s
  - partition: isolate
    on: leader
  - wait: 5s
  - failover
  - wait: 8s
