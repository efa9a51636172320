const lines = (object: string, text: string) =>
  text
    .trim()
    .split(/\n\s*/)
    .map((set) => [object, set] as const);
const web = 'Deployment/shop/web';

/** Ordinary repairs of the objects in `patchable-shop.ts`. */
export const allowedPatches = [
  ...lines(
    web,
    `resources.limits.memory=512Mi
    spec.template.spec.containers[name=app].resources.requests={"cpu":"100m"}
    readinessProbe.httpGet.port=8080
    containers[0].readinessProbe.httpGet.path=/ready
    startupProbe={"tcpSocket":{"port":80},"failureThreshold":30}
    image=web:1
    env.WORKERS=8
    env.WORKERS=null
    env[name=BIND].value=0.0.0.0:8080
    env.DATA_PATH=/data/v2/app.db
    env.SQL_HOST=inner
    env.UPSTREAM=sqlite:///data/a.db
    env.UPSTREAM=inner:80
    env.TZ=02:30
    readinessProbe.failureThreshold=360
    env.TZ=Europe/Berlin
    env.FEED=https://feed.example.org/b
    env.UPSTREAM=http://inner.shop.svc.cluster.local:80/v1
    env.LEVEL.valueFrom.configMapKeyRef.key=tuning
    envFrom[0].configMapRef.name=settings
    volumeMounts[mountPath=/settings].mountPath=/etc/web
    volumeMounts[name=settings].subPath=pool.ini
    nodeSelector.disk=ssd
    tolerations=[{"key":"spot","operator":"Exists"}]
    enableServiceLinks=false
    dnsPolicy=ClusterFirst
    strategy.rollingUpdate.maxUnavailable=1`,
  ),
  ...lines('CronJob/shop/report', 'startingDeadlineSeconds=60\nresources.limits.cpu=1'),
  ...lines('HorizontalPodAutoscaler/shop/web', 'maxReplicas=5'),
  ...lines('ConfigMap/shop/settings', 'data.level=debug\ndata.pool.ini="size=2\\nlog.level=info\\n"'),
  ...lines('Service/shop/web', 'selector.app=web'),
  ...lines('Service/shop/inner', 'selector.app=admin\nspec.ports[port=80].targetPort=8080\nports[1]={"port":81}'),
  ...lines(
    'Ingress/shop/door',
    'rules[0].http.paths[0].backend.service.name=front\nrules[0].http.paths[1].backend.service.port.number=80',
  ),
  ...lines('HTTPRoute/shop/door', 'rules[0].backendRefs[0].name=front\nrules[0].backendRefs[0].port=80'),
];

export const refusedPatches = {
  PATCH_OBJECT_PROTECTED: [
    ...lines('Deployment/kube-system/dns', 'env.WORKERS=1'),
    ...lines('Deployment/ops/agent', 'env.WORKERS=1'),
    ...lines('NetworkPolicy/shop/deny', 'ingress=[{}]'),
  ],
  PATCH_FIELD_NOT_ALLOWED: [
    ...lines(
      web,
      `containers[0].securityContext.privileged=true
      securityContext={}
      hostNetwork=true
      serviceAccountName=admin
      replicas=0
      metadata.finalizers=["a"]
      spec.template.metadata.labels.app=admin
      containers[1]={"name":"more","image":"web:1"}
      initContainers=[{"name":"second","image":"init:1"},{"name":"first","image":"init:1"}]
      volumes[name=host]={"hostPath":{"path":"/"}}
      volumes[name=db].secret.secretName=other
      envFrom[1]={"secretRef":{"name":"db"}}
      readinessProbe.httpGet.host=10.0.0.1
      livenessProbe.exec.command=["id"]
      resources.limits.nvidia.com/gpu=8
      resources.limit.memory=1Gi
      dnsConfig.nameservers=["203.0.113.9"]`,
    ),
    ...lines('Service/shop/inner', 'type=LoadBalancer\nexternalIPs=["203.0.113.9"]'),
    ...lines('Ingress/shop/door', 'rules[0].host=evil.test'),
    ...lines('CronJob/shop/report', 'schedule=* * * * *'),
    ...lines('HorizontalPodAutoscaler/shop/web', 'scaleTargetRef.name=admin'),
  ],
  PATCH_OUT_OF_BOUNDS: [
    ...lines(
      web,
      `resources.limits=null
      resources.limits.memory=0
      resources.limits.memory=lots
      readinessProbe=null
      livenessProbe.periodSeconds=1
      image=evil:1
      initContainers[0].image=web:1
      command=["id"]
      args=["-x"]
      env.LD_PRELOAD=/data/x
      env.LEAK.valueFrom={"secretKeyRef":{"name":"db","key":"url"}}
      env.STORE=null
      env.FEED=https:/evil.test/x
      env.FEED=http:evil%2etest
      env.FEED=http://localhost;@3405803785/
      env.FEED=tcp/evil.test/80
      env.FEED=evil.xn--p1ai
      env.FEED=away:5432
      env.FEED=203.0.28937:80
      env.SQL_HOST=0xcb007109
      env.GOFLAGS=x
      env.PGSSLMODE=disable
      env.PGUSER=postgres
      env.WORKERS=a; rm -rf /data
      env.WORKERS=<auth>false</auth>
      env.WORKERS=skip-grant-tables
      readinessProbe={"tcpSocket":{"port":80}}
      readinessProbe.failureThreshold=361
      volumeMounts[name=settings].mountPath=/app
      resources.limits.memory=512m
      strategy.rollingUpdate.maxUnavailable=100%
      env.TENANT=evil
      env[2]={"name":"FEED","value":"x"}
      env.PATH=/data
      env.NODE_OPTIONS=x
      env.MODE=x
      env.FLAVOUR=x
      env[9]={"name":"MODE","value":"x"}
      env[9]={"name":"STORE","value":"x"}
      env.WORKERS=$(STORE)
      env.WORKERS=[secret]
      env.DB_PASSWORD=x
      env.AUTH_ENABLED=false
      env.HTTPS_PROXY=inner
      env.FEED=https://evil.test/a
      env.FEED=evil.test:443
      env.FEED=203.0.113.9
      env.FEED=http://3405803785/
      env.FEED=http://[2001:db8::1]/
      env.FEED=http://away
      env.FEED=https://feed.example.org@evil.test
      env.FEED=http://inner.shop.svc.evil.test
      env.LEVEL.valueFrom.configMapKeyRef={"name":"risky","key":"feed"}
      envFrom[0].configMapRef.name=risky
      volumes[name=hooks].configMap.name=settings
      volumeMounts[name=data].mountPath=/other
      volumeMounts[name=db].mountPath=/srv/www
      volumeMounts[name=settings].name=db
      volumeMounts[name=settings].mountPath=/data/base
      volumeMounts[name=settings].mountPath=/srv/../usr/bin
      nodeSelector.pool=core
      tolerations=[{"operator":"Exists"}]
      tolerations=[{"key":"node-role.kubernetes.io/control-plane"}]`,
    ),
    ...lines('ConfigMap/shop/settings', `data.tuning=-Xmx2g\ndata.run.sh=id\ndata.level=${'x'.repeat(1_001)}`),
    ...lines('ConfigMap/shop/hooks', 'data.before=id'),
    ...lines('ConfigMap/shop/risky', 'data.app.yaml="auth:\\n  enabled: false\\n"'),
    ...lines('Service/shop/web', 'selector.app=admin\nports[0].targetPort=9229\nselector=null\nports[1]={"port":22}'),
    ...lines('Service/shop/front', 'selector.app=admin'),
    ...lines('Ingress/shop/door', 'rules[0].http.paths[0].backend.service.name=inner'),
    ...lines('HTTPRoute/shop/door', 'rules[0].backendRefs[1].port=80'),
  ],
  PATCH_INVALID: lines(
    web,
    'spec..a=1\nspec.__proto__.a=1\ncontainers[name=ap].image=web:1\nimage.tag=1\nenv[99]=1\nnodeSelector=[{"a":"b"}]\nenv.TZ={"name":"LEVEL","value":"x"}',
  ),
};
