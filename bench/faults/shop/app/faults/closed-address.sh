# A release moves to the vendor's new address, where half of the calls fail for 110 s. The old address is closed.
prepare() { choose api 5.3; }
inject() {
  touch "$run/flaky-quotes" && deploy api 5.4 && touch "$run/down-rates"
  detach "sleep 110; rm '$run/flaky-quotes'"
}
