/** A number, also with separators of thousands or with a unit of bytes. */
const NUMBER = /^[-+]?(\d[\d,]*(\.\d*)?|\.\d+)(e[-+]?\d+)?( ([KMGTPE]i)?B)?$/i;

/** Whether the cells of a column are numbers. Null and empty cells do not count. */
export function isNumericColumn(cells: readonly unknown[]): boolean {
  const given = cells.filter((cell) => cell !== null && cell !== undefined && cell !== '');
  return given.length > 0 && given.every((cell) => typeof cell === 'string' && NUMBER.test(cell));
}
