import { adviceFinding, type DoctorFinding } from '../../../contract/index.js';

/**
 * One finding for all datanodes that run without the native addon, because they usually have one cause.
 * @param datanodes the HTTP address of each datanode, and its metrics in the text format of Prometheus
 */
export function missingAddonFindings(
  datanodes: readonly { readonly host: string; readonly metrics: string }[],
): DoctorFinding[] {
  const without = datanodes.filter(({ metrics }) => /^rfs_native_addon_loaded 0$/m.test(metrics));
  if (without.length === 0) return [];
  return [
    adviceFinding(
      `The native addon is not loaded on ${without.length} of ${datanodes.length} checked datanodes, such as ` +
        `${without[0]!.host}. Their reads need about four times the CPU time.`,
      'Their logs have the reason. See docs/reference/native-addon.md.',
    ),
  ];
}
