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
  turns:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # The merge commit and its parents, which show what the pull request changes.
          fetch-depth: 2
      - uses: ./.github/actions/run

  ci:
    if: github.event_name == 'push'
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stage: [static, test, simulation, decisions, campaigns, docker, engines, hosts, outages, kubernetes]
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/run
        with:
          stage: ${{ matrix.stage }}
