# actionlint 1.7.12 is older than this runner of GitHub's.
self-hosted-runner:
  labels: [ubuntu-26.04]
