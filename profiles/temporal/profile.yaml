version: 1
description: workers with one of Temporal's SDKs
# These are the SDK's calls to the server. Its activities and workflows are found by their names.
notWork: ['temporal_(long_)?request(_.*)?']
