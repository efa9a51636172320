exec /usr/bin/curl -fsm 4 http://127.0.0.1:3000/api/healthz
