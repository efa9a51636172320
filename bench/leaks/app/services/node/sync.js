import { reply, serve } from "./web.js";

const feeds = new Set();
setInterval(() => feeds.forEach((feed) => feed.write("\n")), 60_000);

serve({
  "GET /document"(request, response, query) {
    reply(response, 200, { id: query.get("id"), revision: 1 });
  },
  "GET /changes"(request, response) {
    response.writeHead(200, { "content-type": "application/x-ndjson" });
    response.write('{"seq":0}\n');
    feeds.add(response);
    response.on("close", () => feeds.delete(response));
  },
});
