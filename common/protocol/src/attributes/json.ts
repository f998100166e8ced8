/** Parses the value of an extended attribute as a JSON object. A missing value or invalid JSON yields no fields. */
export function parseJsonXAttr(value: Uint8Array | undefined): Record<string, unknown> {
  try {
    return { ...JSON.parse(Buffer.from(value ?? []).toString()) };
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}
