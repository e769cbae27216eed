name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # This Node.js only runs npm, which installs the version that the project pins.
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # The nodes of the tests are containers, which need root.
      - run: sudo env "PATH=$PATH" .ci/run
