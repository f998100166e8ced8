const MANTISSA_DIGITS_OF_FLOAT = 9;

/** A number in the format of Java's Double.toString: `1.0`, `1.0E10`, `NaN`. */
export function formatJavaDouble(value: number): string {
  return javaText(value, value.toExponential());
}

/** Like `formatJavaDouble` for a float, with as many digits as are needed to distinguish it from its neighbours. */
export function formatJavaFloat(value: number): string {
  for (let digits = 1; digits < MANTISSA_DIGITS_OF_FLOAT; digits++) {
    const text = value.toExponential(digits - 1);
    if (Math.fround(Number(text)) === value) return javaText(value, text);
  }
  return javaText(value, value.toExponential(MANTISSA_DIGITS_OF_FLOAT - 1));
}

/** `shortest` is the number in the form `d.ddde+x`. */
function javaText(value: number, shortest: string): string {
  if (!Number.isFinite(value)) return String(value);
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  const size = Math.abs(value);
  if (size >= 1e-3 && size < 1e7) {
    const text = String(Number(shortest));
    return text.includes('.') ? text : `${text}.0`;
  }
  const [digits, exponent] = shortest.split('e') as [string, string];
  return `${digits.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`;
}
