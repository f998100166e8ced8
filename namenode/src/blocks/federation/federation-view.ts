/** What the block manager knows of the nameservices that share its datanodes. It always shows the applied log. */
export interface FederationView {
  /** True for a generation stamp that this nameservice has given out or will give out, and no other one. */
  issues(stamp: number): boolean;
}
