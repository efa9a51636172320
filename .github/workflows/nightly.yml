name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
      day: ${{ steps.list.outputs.day }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - id: list
        run: |
          day=$(LC_ALL=C date -u +%a | tr '[:upper:]' '[:lower:]')
          names=$(node tools/nightly.ts --list --day "$day")
          echo "day=$day" >>"$GITHUB_OUTPUT"
          echo "names=$names" >>"$GITHUB_OUTPUT"

  run:
    needs: list
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      max-parallel: 8
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    steps:
      - uses: actions/checkout@v4
      # The Kerberos, OpenStack and llama.cpp entries need these beyond .ci/packages.
      - run: >-
          sudo apt-get -qq update &&
          sudo DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends install
          krb5-kdc krb5-admin-server libkrb5-dev g++ mariadb-server rabbitmq-server
      - uses: ./.github/actions/run
        with:
          stage: nightly
          entry: ${{ matrix.name }}
          day: ${{ needs.list.outputs.day }}
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: result-${{ strategy.job-index }}
          path: out/nightly.json
