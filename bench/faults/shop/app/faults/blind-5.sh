# https://github.com/djav1985/v-serpbear/issues/463
# A rush makes orders late, and the queue drains by itself. The worker was written to run alone: a second one
# ships the same jobs again, and the queue drains no faster.
# The report has two runners that take the same job. The rush is our addition.
prepare() { choose worker 4.1; }
inject() { set_rate 14 && detach "sleep 35; set_rate $usual_rate"; }
