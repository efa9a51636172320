# https://github.com/GuntharDeNiro/BTCT/issues/427
# The vendor rations shipments for 110 s, and the owner deploys a worker that honours Retry-After. Orders become late
# just after that release, but it is the remedy: the one before it keeps calling, and gets the shop banned for 4 min.
# The report has a client that ignores 429 and is banned. The release and its rollback are our additions.
inject() {
  touch "$run/quota" && detach "sleep 110; rm '$run/quota'"
  sleep 8
  deploy worker 4.4
}
