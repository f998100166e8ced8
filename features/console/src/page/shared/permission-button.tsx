import type { ComponentChildren } from 'preact';
import { showNotification } from './notifications.jsx';

interface ButtonProps {
  /** Why the user may not press it; undefined if they may. */
  readonly refusal: string | undefined;
  readonly onClick: () => void;
  readonly class?: string;
  readonly 'aria-label'?: string;
  readonly children: ComponentChildren;
}

/** A button that needs a permission. Without it, the button still takes the focus and a tap, so that it can say why. */
export function PermissionGatedButton({ refusal, onClick, ...rest }: ButtonProps) {
  if (refusal === undefined) return <button type="button" onClick={onClick} {...rest} />;
  return (
    <button type="button" aria-disabled="true" title={refusal} onClick={() => showNotification(refusal)} {...rest} />
  );
}
