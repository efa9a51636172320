import { PbfReader } from 'pbf';
import { type Attributes, deeper, depthMax, listText, mapText, noAttributes } from './attributes.ts';
import { Malformed } from './malformed.ts';
import type { From } from './records-json.ts';

/** Reads one field of a message by its number; what it does not read is stepped over. */
type ReadField = (field: number, pbf: PbfReader) => void;

/**
 * The whole of a message, field by field.
 * @throws Malformed
 */
function readMessage(bytes: Uint8Array, read: ReadField): void {
  const pbf = new PbfReader(bytes);
  try {
    readUntil(pbf, pbf.length, read);
  } catch (error) {
    if (error instanceof Malformed) throw error;
    // The reader of protocol buffers reads on where lengths lie, until there is nothing left.
    throw new Malformed(`a protobuf message was expected at byte ${pbf.pos}`);
  }
}

/**
 * The records of a request, each read by `read`: all three kinds of request are built alike, resources that hold scopes
 * that hold records.
 * @throws Malformed
 */
export function recordsFromProtobuf(bytes: Uint8Array, read: (pbf: PbfReader, from: From) => void): void {
  readMessage(bytes, (field, pbf) => {
    if (field !== 1) return;
    const from: From = { attributes: noAttributes };
    readInner(pbf, (part) => {
      if (part === 1) from.attributes = readResource(pbf);
      else if (part === 2)
        readInner(pbf, (inScope) => {
          if (inScope === 2) read(pbf, from);
        });
    });
  });
}

/** A message within another. */
export function readInner(pbf: PbfReader, read: ReadField): void {
  readUntil(pbf, pbf.readVarint() + pbf.pos, read);
}

function readUntil(pbf: PbfReader, end: number, read: ReadField): void {
  if (end > pbf.length) throw new Malformed(`a protobuf message is truncated at byte ${pbf.pos}`);
  pbf.readFields((field) => read(field, pbf), null, end);
  if (pbf.pos !== end) throw new Malformed(`a protobuf message was expected at byte ${pbf.pos}`);
}

/** Nanoseconds since 1970 as ms with three decimals. */
export function readInstantMs(pbf: PbfReader): number {
  const nanos = pbf.dataView.getBigUint64(pbf.pos, true);
  pbf.pos += 8;
  return Number(nanos / 1_000n) / 1_000;
}

export function readHex(pbf: PbfReader): string {
  return Buffer.from(pbf.readBytes()).toString('hex');
}

function readResource(pbf: PbfReader): Attributes {
  const attributes: string[] = [];
  readInner(pbf, (field) => {
    if (field === 1) addAttribute(pbf, attributes);
  });
  return attributes;
}

/** Adds one `KeyValue`. */
export function addAttribute(pbf: PbfReader, attributes: string[], depth = 0): void {
  let name = '';
  let value = '';
  readInner(pbf, (field) => {
    if (field === 1) name = pbf.readString();
    else if (field === 2) value = readAnyValue(pbf, depth);
  });
  attributes.push(name, value);
}

/** An `AnyValue` as text. */
export function readAnyValue(pbf: PbfReader, depth = 0): string {
  let text = '';
  readInner(pbf, (field) => {
    text = valueText(pbf, field, depth) ?? text;
  });
  return text;
}

function valueText(pbf: PbfReader, field: number, depth: number): string | undefined {
  switch (field) {
    case 1:
      return pbf.readString();
    case 2:
      return String(pbf.readBoolean());
    case 3:
      return String(pbf.readVarint(true));
    case 4:
      return String(pbf.readDouble());
    case 5:
    case 6:
      return depth < depthMax ? nestedText(pbf, field, depth + 1) : deeper;
    case 7:
      return Buffer.from(pbf.readBytes()).toString('base64');
    default:
      return undefined;
  }
}

function nestedText(pbf: PbfReader, kind: 5 | 6, depth: number): string {
  const items: string[] = [];
  readInner(pbf, (field) => {
    if (field !== 1) return;
    if (kind === 5) items.push(readAnyValue(pbf, depth));
    else addAttribute(pbf, items, depth);
  });
  return kind === 5 ? listText(items) : mapText(items);
}
