import { BitRegion } from './bit-region.ts';
import { type Scale, toWhole } from './decimal-scale.ts';
import {
  escapeOnes,
  type Foresight,
  foresights,
  joinHalves,
  learnBound,
  learnWeights,
  lengthBits,
  rateShift,
  runRateMax,
  sizeRateMax,
} from './sequence.ts';

/** What is known of a sequence before its bits are read. */
export interface SequenceStart {
  readonly foresight: Foresight;
  readonly runRate: number;
  readonly sizeRate: number;
  readonly scale: Scale;
}

/** `**` with a variable exponent costs more than all the rest of reading a number. */
const powersOfTwo = Float64Array.from({ length: 33 }, (_, power) => 2 ** power);

/** Reads what a `SequenceWriter` wrote, and learns on the way what that learned. One object serves all sequences in turn. */
export class SequenceReader {
  readonly region = new BitRegion();
  /** The newest value where `next` gave none. */
  raw = 0;
  #foresight: Foresight = foresights.last;
  #scale: Scale = { digits: 0, unit: 0 };
  #count = 0;
  #last = 0;
  #mean = 0;
  #runRate = 0;
  #sizeRate = 0;
  /** Hits still to come of the run that was read, and whether a miss ends it. */
  #zeros = 0;
  #missFollows = false;

  begin({ foresight, runRate, sizeRate, scale }: SequenceStart): void {
    this.#foresight = foresight;
    this.#scale = scale;
    this.#runRate = runRate;
    this.#sizeRate = sizeRate;
    this.#count = 0;
    this.#zeros = 0;
    this.#missFollows = false;
  }

  /** The first number was told elsewhere. */
  goOnAfter(first: number): void {
    this.#count = 1;
    this.#last = first;
    this.#mean = 0;
  }

  /** The next whole number; NaN where there is only a value, in `raw`. */
  next(): number {
    const count = this.#count++;
    const isSlope = this.#foresight === foresights.slope;
    if (count === 0 || (count === 1 && isSlope)) {
      const long = this.#takeLong();
      this.#last = count === 0 ? long : this.#last + long;
      this.#mean = count === 0 && isSlope ? 0 : long;
      return this.#last;
    }
    const code = this.#takeCode();
    if (code < 0) return this.#takeRaw();
    const missed = (code & 1) === 0 ? code / 2 : -(code + 1) / 2;
    const step = this.#foresight === foresights.last ? 0 : Math.floor(this.#mean + 0.5);
    this.#last = missed + (this.#foresight === foresights.level ? step : this.#last + step);
    const bound = this.#bound;
    this.#mean += learnWeights[count]! * Math.max(-bound, Math.min(bound, missed));
    return this.#last;
  }

  /** As it was before the code was read. */
  #bound = 0;

  #takeCode(): number {
    this.#bound = learnBound(this.#sizeRate);
    if (this.#zeros > 0) {
      this.#zeros -= 1;
      return 0;
    }
    if (this.#missFollows) return this.#takeMiss();
    const run = this.#runRate >>> rateShift;
    if (run === 0) {
      const code = this.#takeSized();
      if (code >= 0) this.#runRate = code === 0 ? this.#runRate + 3 : Math.max(0, this.#runRate - 3);
      return code;
    }
    if (this.region.take(1) === 0) {
      this.#runRate = Math.min(runRateMax, this.#runRate + 4);
      this.#zeros = (1 << run) - 1;
      return 0;
    }
    this.#zeros = this.region.take(run);
    this.#runRate = Math.max(0, this.#runRate - 6);
    if (this.#zeros === 0) return this.#takeMiss();
    this.#missFollows = true;
    this.#zeros -= 1;
    return 0;
  }

  #takeMiss(): number {
    this.#missFollows = false;
    const code = this.#takeSized();
    return code < 0 ? code : code + 1;
  }

  /** -1 where the value follows bit by bit. */
  #takeSized(): number {
    const ones = this.region.takeOnes(escapeOnes);
    if (ones === escapeOnes) return -1;
    const size = this.#sizeRate >>> rateShift;
    const code = ones * powersOfTwo[size]! + (size > 0 ? this.region.take(size) : 0);
    if (ones === 0) this.#sizeRate = Math.max(0, this.#sizeRate - 2);
    else if (ones > 1) this.#sizeRate = Math.min(sizeRateMax, this.#sizeRate + ones + 1);
    return code;
  }

  #takeRaw(): number {
    this.raw = this.takeValue();
    this.#sizeRate = Math.min(sizeRateMax, this.#sizeRate + 8);
    const whole = toWhole(this.raw, this.#scale);
    if (Number.isNaN(whole)) return whole;
    this.#last = whole;
    if (this.#foresight === foresights.level) this.#mean = whole;
    return whole;
  }

  takeValue(): number {
    return joinHalves(this.region.take(32), this.region.take(32));
  }

  #takeLong(): number {
    const length = this.region.take(lengthBits);
    const low = length > 0 ? this.region.take(Math.min(32, length)) : 0;
    const code = length > 32 ? low + this.region.take(length - 32) * 2 ** 32 : low;
    return code % 2 === 0 ? code / 2 : -(code + 1) / 2;
  }
}
