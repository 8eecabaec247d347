# yaml-language-server: $schema=../experiment.schema.json
experiment: A leader that hears nobody
description: Drops everything that is sent to the leader, while its own packets still arrive.
steps:
  - wait: 3s
  - partition: one-way
    on: leader
  - wait: 12s
  - heal
  - wait: 5s
