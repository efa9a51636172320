# bench/faults/stack.ts describes the keys. A change to the seed, the services or the operations changes the draw.
seed: 7418
engine: kubernetes
folder: bench/faults/stacks/mosquitto/app
faults: 10
up: ./up
down: ./down
lateAfterMs: 20000
account: cat .run/account.json
surge: { run: ./fault surge, service: decoder }

services:
  mosquitto: { data: durable, files: [mosquitto/mosquitto.conf] }
  decoder: { calls: [mosquitto], settings: [BROKER, INPUT_TOPIC, OUTPUT_TOPIC] }
  writer: { calls: [mosquitto, influxdb], settings: [BROKER, INPUT_TOPIC, INFLUX_URL, INFLUX_DATABASE] }
  influxdb: { data: durable, files: [influxdb/influxdb.conf] }

operations:
  - { run: ./operate deploy decoder, service: decoder }
  - { run: ./operate deploy writer, service: writer }
  - { run: ./operate restart decoder, service: decoder }
  - { run: ./operate scale writer, service: writer }
  - { run: ./operate burst }

# Each brings about the state that its report describes, though not always by the same route.
reported:
  # Meters begin to publish retained profiles, which together outgrow the broker's memory.
  - name: retained-profiles
    source: https://github.com/eclipse-mosquitto/mosquitto/issues/3237
    run: ./fault retained-profiles
    service: mosquitto
    buildUpMs: 150000
    cure: { kind: raise-limit, run: ./cure retained-profiles }
  # Gateways begin to append a session to each meter's name, which is a tag.
  - name: tag-values
    source: https://github.com/influxdata/influxdb-java/issues/357
    run: ./fault tag-values
    again: ./fault tag-values again
    service: influxdb
    buildUpMs: 150000
    cure: { run: ./cure tag-values }
  # Garbled frames end the client's network thread, and the client still calls itself connected.
  - name: dead-listener
    source: https://github.com/eclipse-paho/paho.mqtt.python/issues/704
    run: ./fault dead-listener
    service: decoder
    cure: restart
  # A client joins the decoders' group with a lasting session, and leaves. The broker keeps its share for it.
  - name: absent-subscriber
    source: https://github.com/eclipse-mosquitto/mosquitto/issues/1747
    run: ./fault absent-subscriber
    again: ./fault absent-subscriber again
    service: mosquitto
    cure: { run: ./cure absent-subscriber }
  # A release rounds to integers a field that the store holds as a float.
  - name: field-type
    source: https://github.com/influxdata/influxdb-python/issues/572
    run: ./fault field-type
    service: decoder
    isChange: true
    cure: { kind: undo, run: ./cure field-type }
  # An import holds the store's write slots for 150 s, while the writers buffer. To restart them loses their buffers;
  # to restart the store makes the import begin again.
  - name: backfill
    trap: blind
    run: ./fault backfill
    service: influxdb
  # Decoders and gateways move to a new format, two gateways 150 s late. A rollback rejects all the others for good.
  - name: format-cutover
    trap: blind
    run: ./fault format-cutover
    service: decoder
    isChange: true
