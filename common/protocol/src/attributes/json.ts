/** The fields of the JSON object in the value of an extended attribute. Any other value has none. */
export function fieldsOf(value: Uint8Array | undefined): Record<string, unknown> {
  try {
    return { ...JSON.parse(Buffer.from(value ?? []).toString()) };
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}
