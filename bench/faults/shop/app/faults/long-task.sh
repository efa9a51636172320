# Orders wait behind a long task that uses no CPU, and logs its progress every 10 s. A restart begins it again.
prepare() { choose worker 5.1; }
inject() { docker exec "$project-redis-1" redis-cli set report 1; }
