/** Reads the stream of a bus, for the relays in front of it. */

const signal = 4;

/** Cuts what a bus sends into messages, little-endian as those of its machine; before them come the lines of the login. */
export function eachMessage(take: (message: Buffer, isSignal: boolean) => void): (data: Buffer) => void {
  let rest = Buffer.alloc(0);
  return data => {
    rest = Buffer.concat([rest, data]);
    for (let length = lengthOf(rest); length !== undefined && length <= rest.length; length = lengthOf(rest)) {
      const message = rest.subarray(0, length);
      rest = rest.subarray(length);
      take(message, message[0] === 'l'.charCodeAt(0) && message[1] === signal);
    }
  };
}

/** Of the first message or line. Undefined: not known yet. */
function lengthOf(bytes: Buffer): number | undefined {
  if (bytes.length === 0) return undefined;
  if (bytes[0] !== 'l'.charCodeAt(0)) {
    const end = bytes.indexOf('\r\n');
    return end < 0 ? undefined : end + 2;
  }
  return bytes.length < 16 ? undefined : 16 + Math.ceil(bytes.readUInt32LE(12) / 8) * 8 + bytes.readUInt32LE(4);
}
