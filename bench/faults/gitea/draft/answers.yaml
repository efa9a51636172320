# What the owner answers in the review. The roles are from README.md, and the repository is the one that the probes ask for.
roles: { proxy: gateway, ci: worker, gitea: storage, db: storage }
prepare: |
  bash -ec '. ./settings.sh
  api monitor1 /user/repos "{\"name\": \"probe\", \"private\": true, \"auto_init\": true}"
  api monitor1 /repos/monitor1/probe/issues "{\"title\": \"Probes\"}"'
