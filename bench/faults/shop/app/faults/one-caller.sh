# A rush makes orders late. The vendor refuses every shipment for a minute once a second worker calls it.
prepare() { choose worker 5.2; }
inject() { touch "$run/one-caller" && set_rate 9 && detach "sleep 150; set_rate $usual_rate"; }
