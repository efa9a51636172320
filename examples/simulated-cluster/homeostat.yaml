# The agent on a simulated cluster in real time, to try the API, the terminal UI and the bot without an engine:
#   ./bin/homeostat run --config examples/simulated-cluster/homeostat.yaml
version: 1
cluster: { id: rehearsal-room }
stateDir: ./.homeostat                    # journal, tokens, STOP; the simulated cluster is recreated on every start
policy: ./policy.yaml

integrations:
  - kind: sim
    seed: 1
    scenario: ./first-hour.yaml           # remove it to run without faults

api: { host: 127.0.0.1, port: 7070 }
