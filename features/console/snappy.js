// Stands in for the package hysnappy, which is WebAssembly: the page's Content-Security-Policy allows none.
import { snappyUncompress as uncompressInto } from 'hyparquet';

export function snappyUncompress(input, outputLength) {
  const output = new Uint8Array(outputLength);
  uncompressInto(input, output);
  return output;
}

export const snappyUncompressor = () => snappyUncompress;
