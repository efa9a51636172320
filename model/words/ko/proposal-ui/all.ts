export const proposalUi = {
  'the model is drafting a plan for {0}': '모델이 {0}의 계획 초안을 작성하고 있습니다',
};
