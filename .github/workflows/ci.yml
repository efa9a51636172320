name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        stage: [static, test, simulation, campaigns, docker, engines, hosts, outages, kubernetes]
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/run
        with:
          stage: ${{ matrix.stage }}
