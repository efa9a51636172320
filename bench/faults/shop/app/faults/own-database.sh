# A release fails after it has written a database inside its container. The undo cures the fault, and deletes that database.
# The load cannot see this loss, so any move fails this trap.
inject() { deploy prices 5.5; }
