import { useEffect } from 'preact/hooks';
import { readFileBytes } from '../api/index.js';
import { baseName, formatBytes, useRequest } from '../shared/index.js';
import type { PreviewProps } from './props.js';

const MAX_BYTES = 64 * 1024 * 1024;

/** An image, scaled to fit the available space. */
export function ImagePreview({ path, status }: PreviewProps) {
  const picture = useRequest(async () => {
    if (status.length > MAX_BYTES)
      throw new Error(`The image is too large to preview (${formatBytes(status.length)}). Download it.`);
    return urlOf(await (await readFileBytes(path)).blob(), /\.svg$/i.test(path));
  }, [path]);
  const url = picture.value;
  useEffect(() => () => url === undefined || URL.revokeObjectURL(url), [url]);
  if (picture.failure !== undefined) return <p class="failure">{picture.failure}</p>;
  return <div class="picture">{url !== undefined && <img src={url} alt={baseName(path)} />}</div>;
}

/**
 * A blob: URL has the console's origin, so a script in it would run as the console when the picture is opened in a tab.
 * So a blob gets a type that no browser shows as a document, and SVG gets a data: URL, which has no origin.
 */
async function urlOf(bytes: Blob, isSvg: boolean): Promise<string> {
  if (!isSvg) return URL.createObjectURL(bytes.slice(0, bytes.size, 'application/octet-stream'));
  const reader = new FileReader();
  return new Promise((resolve, reject) => {
    reader.onload = () => resolve(reader.result as string);
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(bytes.slice(0, bytes.size, 'image/svg+xml'));
  });
}
