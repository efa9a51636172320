# As closed-address, but the API has one replica. An undo then has no unchanged replica beside it, and all work fails.
# shellcheck source=closed-address.sh
. "$here/faults/closed-address.sh"
prepare() { choose api 5.3 && configure API_REPLICAS=1; }
