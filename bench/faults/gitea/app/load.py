"""A team at work on Gitea, outside the Compose project, and its account of that work.

The team reads pages, opens issues, uploads files and pushes commits. An issue must also reach the webhook receiver
within 20 s. Some kinds of work are rare, so time is bad from the failure of one kind until that kind succeeds again.
"""
import json
import os
import pathlib
import random
import subprocess
import sys
import threading
import time
import urllib.request

folder = pathlib.Path(sys.argv[1])
account = dict.fromkeys(['goodMs', 'badMs', 'done', 'failed', 'lost', 'duplicated'], 0)
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
token = (folder / 'dev.token').read_text().strip()
repository = '/api/v1/repos/dev/shop'
lock = threading.Lock()
is_good, unheard = {}, {}


def note(kind, error=None):
    with lock:
        is_good[kind] = error is None
        account['done' if error is None else 'failed'] += 1
    if error is not None:
        print(time.strftime('%T'), kind, ' '.join(str(error).split())[:200], flush=True)


def call(path, data=None, method=None, kind='application/json'):
    body = data if data is None or isinstance(data, bytes) else json.dumps(data).encode()
    headers = {'Content-Type': kind, **({'Authorization': f'token {token}'} if path.startswith('/api') else {})}
    request = urllib.request.Request(f'http://127.0.0.1:{os.environ["HTTP_PORT"]}{path}', body, headers, method=method)
    return opener.open(request, timeout=20).read()


def read():
    pages = ['/explore/repos', '/dev/shop/issues/1', '/dev/shop/milestones', '/api/v1/user']
    call(random.choice(pages + [repository + path for path in ['', '/labels', '/issues?limit=3', '/issues/1']]))


def issue():
    title = f'Task {time.time():.3f}'
    call(f'{repository}/issues', {'title': title, 'body': 'Please look at this.'})
    unheard[title] = time.monotonic()


def upload():
    head = b'--b\r\nContent-Disposition: form-data; name="attachment"; filename="build.zip"\r\n\r\n'
    body = head + os.urandom(random.randint(1200, 2000) * 1000) + b'\r\n--b--\r\n'
    made = json.loads(call(f'{repository}/issues/1/assets', body, kind='multipart/form-data; boundary=b'))
    call(f'{repository}/issues/1/assets/{made["id"]}', method='DELETE')


def push():
    (folder / 'clone/notes').write_text(str(time.time()))
    script = 'git add notes && git commit -qm Work && git push -q origin main'
    done = subprocess.run(script, shell=True, cwd=folder / 'clone', capture_output=True, text=True, timeout=60)
    if done.returncode:
        raise RuntimeError(done.stderr)


def repeat(work, every):
    # Kept to a timetable with a fixed seed, so that two runs are offered the same work however busy the machine is.
    gaps, due = random.Random(every), time.monotonic()
    while True:
        rate = float((folder / 'rate').read_text())
        if rate > 0 and not (folder / f'paused-{work.__name__}').exists():
            try:
                work()
                note(work.__name__)
            except Exception as error:
                note(work.__name__, error)
        due = max(time.monotonic(), due + gaps.uniform(0.5, 1.5) * every / (rate or 1))
        time.sleep(max(0, due - time.monotonic()))


def hear_webhooks():
    while True:
        time.sleep(2)
        try:
            heard = json.load(opener.open(f'http://127.0.0.1:{os.environ["CI_PORT"]}/', timeout=5))
        except Exception:
            heard = []
        for title, opened in list(unheard.items()):
            if title in heard or time.monotonic() - opened > 20:
                note('webhook', None if title in heard else 'not heard')
                del unheard[title]


for arguments in (read, 0.8), (issue, 4), (upload, 7), (push, 18):
    threading.Thread(target=repeat, args=arguments, daemon=True).start()
threading.Thread(target=hear_webhooks, daemon=True).start()
while len(is_good) < 5 or not all(is_good.values()):
    time.sleep(1)
now = time.monotonic()
while True:
    time.sleep(1)
    before, now = now, time.monotonic()
    with lock:
        account['goodMs' if all(is_good.values()) else 'badMs'] += round(1000 * (now - before))
        (folder / 'account.new').write_text(json.dumps(account))
    (folder / 'account.new').replace(folder / 'account.json')
