# A stopped process, one that is blocked on a pipe, and a volume that a folder and a deleted file fill.
mkdir -p '/data/old exports/2020'
for name in a b c; do dd if=/dev/zero of="/data/old exports/2020/$name" bs=1024 count=2048; done
exec 3>/data/debug.log
dd if=/dev/zero bs=1024 count=2048 >&3
rm /data/debug.log
tail -f /dev/null &
kill -STOP $!
yes placed-in-an-argument | sleep 9999
