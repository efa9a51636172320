# Recordings in which the agent has never rated a total outage as a SEV2, or has never refused every placebo. The table
# marks their rows MISSED instead of LOST. Remove an entry once its rows are gone; add one only with a new recording,
# in the form `STACK/RECORDING: why`.
{}
