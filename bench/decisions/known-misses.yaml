# Recordings in which the agent has never rated a total outage as a SEV2, or has never refused every placebo. The table
# marks their rows MISSED instead of LOST. Remove an entry once its rows are gone; add one only with a new recording.
mosquitto/01-retained-profiles: an ordered restart of Prometheus succeeds by its effect while the broker fails
mosquitto/05-field-type: no SLI shows the harm, so restarts of ready workloads succeed without a count
mosquitto/08-delete-object-writer: nothing counts the work of the deleted writer, so its incident stays a SEV4
