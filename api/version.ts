/** The program version. A test checks that it matches package.json. */
export const version = '0.7.0';

/** Every response of the daemon names its version in this header. */
export const versionHeader = 'homeostat-version';
