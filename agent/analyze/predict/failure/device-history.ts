/** The attribute values of a device at one point in its life. */
export interface DeviceReading {
  /** Power-on hours of the device. */
  readonly hour: number;
  /** In the order of the model's attributes; NaN if the attribute is not reported. */
  readonly values: readonly number[];
}

/** All readings of one device (a disk, an instance, a node), oldest first. */
export interface DeviceHistory {
  /** Type of device, such as the disk model; it does not affect the score. */
  readonly kind: string;
  readonly sizeTb: number;
  readonly readings: readonly DeviceReading[];
}
