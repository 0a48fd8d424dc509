import { once } from 'node:events';
import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../cluster-command.ts';

export default class Metrics extends ClusterCommand {
  static override summary =
    'Print metrics for Prometheus, or serve them with health checks over HTTP.';
  static override description =
    'With --listen: /metrics; /health, /health/RESOURCE and /health/RESOURCE/promoted answer 200 or 503 for load balancers.';
  static override enableJsonFlag = false;
  static override examples: string[] = ['metrics', 'metrics --listen=127.0.0.1:9617'];
  static override flags: FlagInput<{ listen: string | undefined }> = {
    listen: string({
      description: 'address and port to serve on, until interrupted',
      helpValue: 'ADDRESS:PORT',
    }),
  };

  async run(): Promise<void> {
    const { flags } = await this.parse(Metrics);
    if (flags.listen === undefined) {
      const { metricsText } = await import('../../screen/metrics-text.ts');
      const status = await this.client.status().catch(() => undefined);
      process.stdout.write(metricsText(status));
      return;
    }
    const { parseListen, startExporter } = await import('../exporter/exporter.ts');
    const address = parseListen(flags.listen);
    const server = await startExporter(address, () => this.client.status(), {
      ask: async () => {
        const { options, discovery } = (await this.client.config()).config;
        return { configured: options.httpNames, domain: discovery?.domain };
      },
      report: (use) => this.client.changeSection('legacy', 'seen', { ...use }),
    });
    this.log(`metrics and health checks on ${flags.listen}`);
    await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
    server.close();
    server.closeAllConnections();
  }
}
