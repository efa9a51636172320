# A batch job is killed halfway. Starting it again pays every supplier so far a second time.
prepare() { configure PAYOUTS=1; }
inject() { signal KILL payouts-1; }
