# --- What else decides this host's versions ---

is_timer_on() { is_active "$1" || [ "$(systemctl is-enabled "$1" 2>/dev/null)" = enabled ]; }

outside_influences() {
  pm other_updaters | sed 's/^/updater\t/'
  pm release_lock | sed 's/^/release-lock\t/'
  # Versions that a job replaced in the last week, and that are back.
  [ ! -d "$state/replaced" ] || pm installed | awk -F'[\t=]' 'FILENAME != "-" { to[$1 "\t" $2] = $3; next }
    ($1 "\t" $2) in to { print "returned\t" $1 "\t" $2 "\t" to[$1 "\t" $2] }' <(find "$state/replaced" -type f -mtime -7 -exec cat {} +) -
}
