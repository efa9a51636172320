import { validateExpression } from '../../agent/plan/conditions/conditions.ts';
import { playbookMetricNames } from '../../agent/plan/conditions/metric-aliases.ts';
import type { Config } from '../../config/config.ts';
import { customSeriesNames } from '../../config/integrations.ts';
import type { Problem } from '../../model/problem.ts';

/** The invalid `verify` conditions of the owner's actions. The configuration's loader does not know their language. */
export function verifyProblems({
  actions = [],
  integrations,
  file = 'homeostat.yaml',
}: Partial<Pick<Config, 'actions' | 'integrations' | 'file'>>): Problem[] {
  const metrics = [...playbookMetricNames, ...customSeriesNames(integrations)];
  return actions.flatMap(({ name, verify = [] }) =>
    verify.flatMap((condition, index) => {
      const wrong = validateExpression(condition, 'bool', metrics);
      if (wrong === null) return [];
      const message = `actions[${name}].verify[${index}]: "${condition}": ${wrong.message}`;
      return { code: 'CONFIG_VALUE', message, where: file, hint: wrong.hint };
    }),
  );
}
