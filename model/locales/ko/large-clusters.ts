/** What differs in a large cluster. */
export const largeClusterTexts = {
  'the rest of the cluster is ignored, since the plan cannot reach it (workloads: {0})':
    '계획이 영향을 줄 수 없는 클러스터의 나머지 부분은 제외함 (워크로드 {0}개)',
};
