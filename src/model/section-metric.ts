/** A number that a section of the replicated state reports for monitoring: a gauge of Prometheus. */
export interface SectionMetric {
  /** The name without the prefix `holdfast_`. */
  readonly name: string;
  readonly help: string;
  /** The labels of one of several things with the same name. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
}
