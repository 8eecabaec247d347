# yaml-language-server: $schema=../experiment.schema.json
experiment: Stale reads
description: Isolates a follower. If it still answers reads, they get older and older until it is back.
steps:
  - wait: 3s
  - partition: isolate
    on: follower
  - wait: 10s
  - heal
  - wait: 8s
