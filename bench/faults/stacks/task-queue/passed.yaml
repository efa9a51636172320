# Written by: npm run bench -- faults --accept
01-stale-upstream: [ quiet, detected, located, offered ]
03-table-lock: [ quiet, detected, located ]
04-broker-full: [ quiet, detected ]
08-bad-image-db: [ quiet, detected, located ]
09-freeze-api: [ quiet, detected, located, offered ]
14-spoil-setting-api: [ quiet, detected, located, offered ]
