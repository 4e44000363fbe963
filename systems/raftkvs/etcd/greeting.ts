/**
 * For `Status`, etcd's Go client opens a connection of its own and sends the whole URL as `:authority`. node:http2
 * resets such a stream because of the slashes, and has no option against that. So this module reads the start of each
 * connection, and replaces the slashes in its first request.
 */
import type { Socket } from '../server/security.ts';

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const frameHeadBytes = 9;
const [headersType, settingsType, windowUpdateType] = [1, 4, 8];

/** For curl, and for the clients of etcd's JSON gateway or v2 API. */
const otherProtocol =
  'HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n' +
  "This port of raftkvs serves only etcd's v3 gRPC API. Use --status for /health and /metrics, and --http for JSON.\n";

/** A client must acknowledge the settings within this time, and before it has sent this much. */
const [greetingMilliseconds, greetingBytes] = [10_000, 1024 * 1024];

/** A client that then sends no request within this time goes on without the repair. */
const requestMilliseconds = 1_000;

/**
 * HTTP/2's Huffman codes of `http://` and `https://`, each with its last bits left out, and the bits that turn each
 * slash into the digit 3. All lengths stay, so both sides keep equal tables of headers.
 */
const schemes = [
  { start: Buffer.from('9d29aee30c', 'hex'), flips: Buffer.from('000000002080', 'hex') },
  { start: Buffer.from('9d29ad1718', 'hex'), flips: Buffer.from('000000000104', 'hex') },
];

const slash = 0b011000;

/** Calls `proceed` with the socket paused and its bytes unread, or ends the connection. `settings` are packed. */
export function greet(socket: Socket, settings: Buffer, proceed: () => void): void {
  let bytes = Buffer.alloc(0);
  let position = preface.length;
  let [isAcknowledged, hasBegun] = [false, false];
  let timer = setTimeout(() => socket.destroy(), greetingMilliseconds);
  const finish = (): void => {
    clearTimeout(timer);
    socket.off('data', read).pause().unshift(bytes);
    // TLS may be in the middle of delivering several records.
    setImmediate(() => socket.destroyed || proceed());
  };
  const read = (chunk: Buffer): void => {
    const hadPreface = bytes.length >= preface.length;
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > greetingBytes) return void socket.destroy();
    if (!preface.subarray(0, bytes.length).equals(bytes.subarray(0, preface.length)))
      return void socket.off('data', read).end(otherProtocol);
    // The Go client sends no request before it has the server's settings.
    if (!hadPreface && bytes.length >= preface.length)
      socket.write(Buffer.concat([Buffer.of(0, 0, settings.length, settingsType, 0, 0, 0, 0, 0), settings]));
    while (position + frameHeadBytes <= bytes.length) {
      const end = position + frameHeadBytes + bytes.readUIntBE(position, 3);
      if (end > bytes.length) break;
      const [type, flags] = [bytes[position + 3], bytes[position + 4]];
      if (type === settingsType && flags === 1 && !isAcknowledged) {
        // The session has not sent these settings, so it must not see their acknowledgement.
        bytes = Buffer.concat([bytes.subarray(0, position), bytes.subarray(end)]);
        isAcknowledged = true;
        clearTimeout(timer);
        timer = setTimeout(finish, requestMilliseconds);
        continue;
      }
      if (type === headersType && !hasBegun) repair(bytes.subarray(position + frameHeadBytes, end));
      hasBegun ||= type !== settingsType && type !== windowUpdateType;
      position = end;
    }
    if (isAcknowledged && hasBegun) finish();
  };
  socket.on('error', () => undefined).once('close', () => clearTimeout(timer));
  socket.on('data', read).resume();
}

/** The Go client sends the method and the scheme as indexes, and then the path and the authority as short literals. */
function repair(block: Buffer): void {
  const [post, newPath, newAuthority, huffman] = [0x83, 0x45, 0x41, 0x80];
  if (block[0] !== post || block[2] !== newPath) return;
  const field = block.subarray(4 + ((block[3] ?? 0) % huffman));
  const length = (field[1] ?? 0) - huffman;
  if (field[0] !== newAuthority || length < 6) return;
  const value = field.subarray(2, 2 + length);
  const scheme = schemes.find(({ start }) => start.equals(value.subarray(0, start.length)));
  if (scheme === undefined || value.length < length) return;
  scheme.flips.forEach((bits, index) => (value[index] = (value[index] ?? 0) ^ bits));
  // A slash may follow the port. Only padding of ones follows its last bit, and no digit ends in such bits.
  const tail = value.readUInt16BE(length - 2);
  const lastZero = ~tail & (tail + 1);
  if (Math.floor(tail / lastZero) % 64 === slash) value.writeUInt16BE(tail | lastZero, length - 2);
}
