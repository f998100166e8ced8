/** How the loaders of napi-rs, node-gyp-build and koffi report that a package has no binary for this system. */
const NO_BINARY = /native binding|No native build|native Koffi module|Cannot find module '[^']*-(linux|darwin)-/;

/** A message for the operator if `error` means that a native dependency cannot be loaded; otherwise undefined. */
export function explainNativeLoadFailure(error: unknown): string | undefined {
  const chain = new Set<NodeJS.ErrnoException>();
  for (let each = error; each instanceof Error && !chain.has(each); each = each.cause) chain.add(each);
  const errors = [...chain];
  const cause =
    errors.find(({ code }) => code === 'ERR_DLOPEN_FAILED') ??
    errors.findLast(({ message }) => NO_BINARY.test(message));
  return (
    cause &&
    `a native dependency cannot be loaded: ${cause.message.split('\n', 1)[0]}. Install a package with prebuilt addons on ` +
      'this machine, including its optional dependencies. docs/reference/native-addon.md lists the supported systems'
  );
}
