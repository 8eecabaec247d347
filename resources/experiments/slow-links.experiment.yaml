# yaml-language-server: $schema=../experiment.schema.json
experiment: Slow links
description: >
  Delays all links by 25 ms in each direction, then by 100 ms.
  A write that waits for another node pays for the round trip. One that does not leaves the others behind.
steps:
  - wait: 3s
  - link: all
    delay: 25ms
  - wait: 6s
  - link: all
    delay: 100ms
  - wait: 4s
