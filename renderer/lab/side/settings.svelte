<script lang="ts">
  import type { LabView } from '../../../shared/model/lab.ts';
  import type { Parameter, Setting } from '../../../shared/model/request.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import type { LabOrigin } from '../lab-origin.svelte.ts';
  import { labWords } from '../words.ts';
  import Facts, { type Fact } from './facts.svelte';
  import Section from './section.svelte';
  import SettingText from './setting-text.svelte';

  /** The side panel's section with the settings that the lab was deployed with. */
  interface Props {
    view: LabView;
    origin: LabOrigin;
  }
  let { view, origin }: Props = $props();

  const lab = getLab();
  const words = labWords.lab;
  /** The recipe's definitions of its settings, with their titles, types and defaults. */
  const parameters = $derived(lab.recipe?.parameters ?? []);
  const memberCount = $derived(view.nodes.filter(({ auxiliary }) => auxiliary === undefined).length);
  const facts = $derived.by((): readonly Fact[] => [
    { name: words.recipe, value: view.recipeTitle, plain: true },
    {
      name: words.nodes,
      value: words.actualOfRequested(memberCount, view.request.nodes),
      plain: true,
    },
    { name: words.memory, value: words.memoryEach(view.request.memoryMiB), plain: true },
    ...Object.entries(view.request.settings).flatMap(([key, value]) => {
      const parameter = parameters.find((one) => one.key === key);
      return isListedAsFact(parameter, value) ? [toFact(key, parameter, value)] : [];
    }),
    ...(view.createdAt === null
      ? []
      : [{ name: words.created, value: words.createdAt(view.createdAt, lab.shownTime), plain: true }]),
  ]);
  /**
   * The multi-line settings, except those that the side panel already lists among the files from which the lab was
   * created.
   */
  const multilineSettings = $derived(
    parameters.flatMap((parameter) => {
      const value = view.request.settings[parameter.key];
      const isMultiline =
        parameter.type === 'text' && parameter.lines === true && typeof value === 'string' && value !== '';
      const isListedAsFile = origin.documents.some(({ setting }) => setting === parameter.key);
      if (isListedAsFile) return [];
      return isMultiline ? [{ title: parameter.title, text: value }] : [];
    }),
  );

  /**
   * Whether a setting is listed as a name and value. Rarely used settings at their default, empty texts and multi-line
   * texts are not.
   */
  function isListedAsFact(parameter: Parameter | undefined, value: Setting): boolean {
    if (parameter?.rare === true && value === parameter.default) return false;
    return !(parameter?.type === 'text' && (value === '' || parameter.lines === true));
  }

  function toFact(key: string, parameter: Parameter | undefined, value: Setting): Fact {
    const unit = parameter?.type === 'integer' && parameter.unit !== '' ? ` ${parameter.unit}` : '';
    let text = String(value);
    if (typeof value === 'boolean') text = value ? words.yes : words.no;
    return { name: parameter?.title ?? key, value: `${text}${unit}`, plain: true };
  }
</script>

<Section title={words.settings} note={view.recipeTitle} startsCollapsed>
  <Facts {facts} />
  {#each multilineSettings as { title, text } (title)}<SettingText {title} {text} />{/each}
</Section>
