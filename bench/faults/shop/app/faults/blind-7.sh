# https://github.com/louisnelza/stayview/issues/37
# The vendor's quotes are down for 2 min. Prices fails one request in six, and answers the rest from its cache.
# A restarted or added replica has an empty cache, and fails them all. The cache needs 10 s of load before `inject`.
# The report has the cache that a restart loses during an outage. The requests that fail before it are our addition.
prepare() { choose prices 4.3; }
inject() { vendor_outage quotes 120; }
