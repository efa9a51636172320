# IMAGE is any image with BusyBox. The agent watches what has the label, so it does not see the load.
x-app: &app
  image: ${IMAGE}
  pull_policy: never
  entrypoint: [sh, /job-queue.sh]
  volumes: ["./app.sh:/job-queue.sh:ro"]
x-watched: &watched
  <<: *app
  labels: { job-queue: "${COMPOSE_PROJECT_NAME}" }

services:
  queue: { <<: *watched, command: [queue] }
  api: { <<: *watched, command: [api], environment: { QUEUE_URL: "http://queue:8080" } }
  worker: { <<: *watched, command: [worker], environment: { QUEUE_URL: "http://queue:8080" } }
  load: { <<: *app, command: [load], environment: { API_URL: "http://api:8080" } }
